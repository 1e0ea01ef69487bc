// Calls kafkajs for simrun: one send for each record, which is not awaited, and eachMessage.
// Package clientdriver describes the lines.
'use strict'

const readline = require('node:readline')
const { setTimeout: sleep } = require('node:timers/promises')
const { CompressionTypes, Kafka, PartitionAssigners, Partitioners, logLevel } = require('kafkajs')

// An application that cannot connect exits, and is started again after this many milliseconds.
const RESTART_MS = 1000

const reply = (...fields) => process.stdout.write(fields.join('\t') + '\n')
const encode = value => (value === null || value === undefined ? '-' : Buffer.from(value).toString('base64'))
const decode = field => (field === '-' ? null : Buffer.from(field, 'base64'))
const pairs = list => list.filter((_, i) => i % 2 === 0).map((name, i) => [decode(name).toString(), decode(list[2 * i + 1])])

function fail(call, error) {
  let cause = error
  while (cause.cause) {
    cause = cause.cause
  }
  reply(call, 'error', cause.type ?? cause.name, encode(String(error.message)))
}

const oneOf = choices => value => {
  if (!(value in choices)) {
    throw new Error(`kafkajs does not offer ${value}`)
  }
  return choices[value]
}
const isTrue = value => value === 'true'

// Each setting, under the simulator's name: the call that takes it, its name there, and the conversion of its value.
const SETTINGS = {
  'bootstrap.servers': ['kafka', 'brokers', value => value.split(',')],
  'client.id': ['kafka', 'clientId', String],
  'request.timeout.ms': ['kafka', 'requestTimeout', Number],
  'socket.connection.setup.timeout.ms': ['kafka', 'connectionTimeout', Number],
  'metadata.max.age.ms': ['client', 'metadataMaxAge', Number],
  'retries': ['retry', 'retries', Number],
  'retry.backoff.ms': ['retry', 'initialRetryTime', Number],
  'retry.backoff.max.ms': ['retry', 'maxRetryTime', Number],

  'acks': ['send', 'acks', oneOf({ all: -1, 1: 1, 0: 0 })],
  'enable.idempotence': ['client', 'idempotent', isTrue],
  'max.in.flight.requests.per.connection': ['client', 'maxInFlightRequests', Number],
  'produce.timeout.ms': ['send', 'timeout', Number],
  'compression.type': ['send', 'compression', oneOf({ none: CompressionTypes.None, gzip: CompressionTypes.GZIP })],
  'transactional.id': ['client', 'transactionalId', String],
  'transaction.timeout.ms': ['client', 'transactionTimeout', Number],

  'group.id': ['client', 'groupId', String],
  'client.rack': ['client', 'rackId', String],
  'session.timeout.ms': ['client', 'sessionTimeout', Number],
  'heartbeat.interval.ms': ['client', 'heartbeatInterval', Number],
  'max.poll.interval.ms': ['client', 'rebalanceTimeout', Number],
  'partition.assignment.strategy': ['client', 'partitionAssigners', oneOf({ roundrobin: [PartitionAssigners.roundRobin] })],
  'auto.offset.reset': ['subscribe', 'fromBeginning', oneOf({ earliest: true, latest: false })],
  'isolation.level': ['client', 'readUncommitted', value => value === 'read_uncommitted'],
  'enable.auto.commit': ['run', 'autoCommit', isTrue],
  'auto.commit.interval.ms': ['run', 'autoCommitInterval', value => Number(value) || null],
  'fetch.max.wait.ms': ['client', 'maxWaitTimeInMs', Number],
  'fetch.min.bytes': ['client', 'minBytes', Number],
  'fetch.max.bytes': ['client', 'maxBytes', Number],
  'max.partition.fetch.bytes': ['client', 'maxBytesPerPartition', Number],
}

function readOptions(args) {
  const options = { kafka: {}, retry: {}, client: {}, send: {}, subscribe: {}, run: {} }
  for (const [name, value] of pairs(args)) {
    if (!(name in SETTINGS)) {
      throw new Error(`the driver of kafkajs cannot apply ${name}`)
    }
    const [call, option, convert] = SETTINGS[name]
    options[call][option] = convert(value.toString())
  }
  if (Object.keys(options.retry).length > 0) {
    options.kafka.retry = options.retry
    options.client.retry = options.retry
  }
  options.kafka.logLevel = process.env.SIMRUN_CLIENT_DEBUG ? logLevel.DEBUG : logLevel.INFO
  options.kafka.logCreator = () => entry => console.error(entry.label, options.kafka.clientId, entry.namespace, JSON.stringify(entry.log))
  return options
}

async function untilConnected(connect) {
  for (;;) {
    try {
      return await connect()
    } catch (error) {
      if (error.name !== 'KafkaJSNumberOfRetriesExceeded' && !error.retriable) {
        throw error
      }
      console.error('connect:', error.message)
      await sleep(RESTART_MS)
    }
  }
}

class Producer {
  constructor(options) {
    this.options = options
    this.client = new Kafka(options.kafka).producer({ ...options.client, createPartitioner: Partitioners.DefaultPartitioner })
    this.sends = new Set()
  }

  connect() {
    return untilConnected(() => this.client.connect())
  }

  async run(call, verb, args) {
    switch (verb) {
      case 'send':
        return this.send(call, args) // its promise ends the call
      case 'flush':
        await Promise.all(this.sends)
        break
      case 'close':
        await this.client.disconnect()
        break
      default:
        throw new Error(`unknown verb ${verb}`)
    }
    reply(call, 'ok')
  }

  send(call, [topic, partition, key, value, ...headers]) {
    const message = { partition: Number(partition), key: decode(key), value: decode(value), headers: Object.fromEntries(pairs(headers)) }
    const sent = this.client
      .send({ ...this.options.send, topic, messages: [message] })
      .then(stored => reply(call, 'ok', stored.at(-1)?.baseOffset ?? -1), error => fail(call, error))
      .finally(() => this.sends.delete(sent))
    this.sends.add(sent)
    reply(call, 'queued')
  }
}

class Consumer {
  constructor(options) {
    this.options = options
    this.client = new Kafka(options.kafka).consumer(options.client)
    this.notices = [] // replies that wait for the next poll
    this.offered = null // a record that no poll has returned yet
    this.inProcess = null // the record of the last poll
    this.crash = null // an error after which kafkajs does not restart
    this.generation = -1
    this.closed = false
    this.wake = () => {}
    const { CRASH, GROUP_JOIN, HEARTBEAT } = this.client.events
    this.client.on(GROUP_JOIN, ({ payload }) => this.assigned(payload.memberAssignment))
    this.client.on(HEARTBEAT, ({ payload }) => this.inGeneration(payload.groupGenerationId))
    this.client.on(CRASH, ({ payload }) => {
      this.crash = payload.restart ? null : payload.error
    })
  }

  connect() {
    return untilConnected(() => this.client.connect())
  }

  assigned(assignment) {
    for (const [topic, partitions] of Object.entries(assignment)) {
      this.notices.push(...partitions.map(partition => ['moved', topic, partition]))
    }
  }

  inGeneration(generation) {
    if (generation !== this.generation) {
      this.generation = generation
      this.notices.push(['generation', generation])
    }
  }

  async run(call, verb, args) {
    const processed = this.inProcess
    this.inProcess = null
    try {
      await this.dispatch(call, verb, args, processed)
    } finally {
      processed?.finish()
    }
    reply(call, 'ok')
  }

  async dispatch(call, verb, args, processed) {
    switch (verb) {
      case 'subscribe':
        await untilConnected(() => this.client.subscribe({ ...this.options.subscribe, topics: args }))
        this.client.run({ ...this.options.run, eachMessage: record => this.handle(record) }).catch(error => (this.crash = error))
        return
      case 'poll':
        processed?.finish()
        return this.poll(call, Number(args[0]))
      case 'commitSync': {
        const { topic, partition, message } = processed
        return this.client.commitOffsets([{ topic, partition, offset: String(BigInt(message.offset) + 1n) }])
      }
      case 'close':
        processed?.finish()
        return this.close()
      default:
        throw new Error(`unknown verb ${verb}`)
    }
  }

  // handle is eachMessage. It fails for a record that the application never received, so that kafkajs does not commit it.
  handle(record) {
    return new Promise((finish, refuse) => {
      this.offered = { ...record, finish, refuse }
      if (this.closed) {
        this.refuseOffered()
      }
      this.wake()
    })
  }

  refuseOffered() {
    this.offered?.refuse(Object.assign(new Error('the application is shutting down'), { retriable: false }))
    this.offered = null
  }

  close() {
    const disconnected = this.client.disconnect()
    this.closed = true
    this.refuseOffered()
    return disconnected
  }

  async poll(call, timeout) {
    if (!this.offered) {
      await new Promise(resolve => {
        const timer = setTimeout(resolve, timeout)
        this.wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
    }
    this.notices.splice(0).forEach(notice => reply(call, ...notice))
    const { crash, offered } = this
    this.crash = null
    if (crash) {
      throw crash
    }
    if (offered) {
      this.inProcess = offered
      this.offered = null
      const { offset, key, value, headers } = offered.message
      const fields = [key, value, ...Object.entries(headers ?? {}).flat()]
      reply(call, 'record', offered.topic, offered.partition, offset, ...fields.map(encode))
    }
  }
}

// Application takes the calls of one client in order.
class Application {
  constructor() {
    this.client = null
    this.last = Promise.resolve()
  }

  enqueue(call, verb, args) {
    this.last = this.last.then(() => this.run(call, verb, args)).catch(error => fail(call, error))
  }

  async run(call, verb, args) {
    if (verb !== 'producer' && verb !== 'consumer') {
      return this.client.run(call, verb, args)
    }
    this.client = new (verb === 'producer' ? Producer : Consumer)(readOptions(args))
    await this.client.connect()
    reply(call, 'ok')
  }
}

// kafkajs leaves some rejections unhandled. The clients of a process are separate applications, so it must go on.
process.on('unhandledRejection', error => console.error('unhandled rejection:', error))

const applications = new Map()
readline
  .createInterface({ input: process.stdin })
  .on('line', line => {
    const [call, number, verb, ...args] = line.split('\t')
    if (!applications.has(number)) {
      applications.set(number, new Application())
    }
    applications.get(number).enqueue(call, verb, args)
    if (verb === 'close') {
      applications.delete(number)
    }
  })
  .on('close', () => process.exit(0)) // simrun has ended
