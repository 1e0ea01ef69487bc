variable "bus_size" {}

resource "aws_msk_configuration" "bus" {
  name              = "bus"
  server_properties = <<PROPERTIES
default.replication.factor=3
min.insync.replicas=2
unclean.leader.election.enable=false
PROPERTIES
}

resource "aws_msk_cluster" "bus" {
  cluster_name           = "bus"
  kafka_version          = "3.9.x.kraft"
  number_of_broker_nodes = var.bus_size

  broker_node_group_info {
    instance_type  = "kafka.m5.large"
    client_subnets = ["subnet-a", "subnet-b", "subnet-c"]
  }

  configuration_info {
    arn      = aws_msk_configuration.bus.arn
    revision = 1
  }
}
