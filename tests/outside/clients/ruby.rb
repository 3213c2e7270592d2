# frozen_string_literal: true

# The Ruby gem redis, with SET and the two usual scripts. test_clients.py says what the lines on standard input and
# output mean.
require 'json'
require 'redis'
require 'securerandom'

IF_OURS = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call('
RELEASE = "#{IF_OURS}'del', KEYS[1]) else return 0 end"
EXTEND = "#{IF_OURS}'pexpire', KEYS[1], ARGV[2]) else return 0 end"

SERVER = Redis.new(host: '127.0.0.1', port: ARGV[0].to_i)
HELD = {}

def lock(name, ttl, wait)
  value = SecureRandom.uuid
  limit = Process.clock_gettime(Process::CLOCK_MONOTONIC) + (wait / 1000.0)
  until SERVER.set(name, value, nx: true, px: ttl)
    return nil if Process.clock_gettime(Process::CLOCK_MONOTONIC) >= limit

    sleep 0.03
  end
  value
end

def release(name, value)
  SERVER.eval(RELEASE, keys: [name], argv: [value]) == 1
end

def count(name, file, times, ttl)
  times.times do
    value = lock(name, ttl, 60_000) or return false
    number = File.read(file).to_i
    sleep 0.001
    File.write(file, (number + 1).to_s)
    release(name, value)
  end
  true
end

def answer(order)
  name = order['name']
  case order['do']
  when 'key' then name
  when 'lock' then !(HELD[name] = lock(name, order['ttl'], order['wait'])).nil?
  when 'extend' then SERVER.eval(EXTEND, keys: [name], argv: [HELD[name], order['ttl']]) == 1
  when 'release' then release(name, HELD[name])
  when 'release_other' then release(name, 'somebody else')
  when 'count' then count(name, order['file'], order['times'], order['ttl'])
  end
end

$stdout.sync = true
$stdin.each_line do |line|
  reply = begin
    { result: answer(JSON.parse(line)) }
  rescue Redis::BaseError => e
    { error: e.message }
  end
  puts JSON.generate(reply)
end
