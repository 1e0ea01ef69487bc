package support

// The voters change only in the simulator and on brokerd.
func init() {
	eventLimits = append(eventLimits, eventLimit{
		"add_controllers replace_controller", "", Kafkatest | Virtual | VirtualKafka | Kafka,
		"the quorum is static there; use the simulator, or brokerd", nil,
	})
}
