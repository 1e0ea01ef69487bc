// No client names a broker: all connect by KAFKA_URL.
import { Producer, Consumer, AdminClient } from "k6/x/kafka";

const topic = "variables";
const admin = new AdminClient({});
const producer = new Producer({ topic });
const consumer = new Consumer({ topic, maxWait: "60s" });

export const options = { thresholds: { kafka_reader_message_count: ["count==100"] } };

export function setup() {
  admin.createTopic({ topic, numPartitions: 1, replicationFactor: 1 });
}

export default function () {
  producer.produce({ messages: Array(100).fill({ value: "v".repeat(1000) }) });
  consumer.consume({ maxMessages: 100 });
}
