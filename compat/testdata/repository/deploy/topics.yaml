apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: {{ .Values.topic }}
spec:
  replicas: {{ .Values.copies }}
