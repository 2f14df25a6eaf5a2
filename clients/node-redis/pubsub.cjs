const { connect } = require('./connect.cjs');
const { count } = require('./counter.cjs');

const hearWithinMs = 500;

/**
 * Counts a hit, publishes its id on the channel named like its key, and answers once the subscriber
 * has heard it. Each channel is subscribed to once: to stay subscribed is the library's job.
 */
exports.open = async (settings) => {
  const publisher = await connect(settings);
  const subscriber = await connect(settings);
  const waiting = new Map();
  const onMessage = (opId) => waiting.get(opId)?.(true);
  const subscriptions = new Map();
  const subscribed = (channel) => {
    if (!subscriptions.has(channel)) {
      const subscribing = subscriber.subscribe(channel, onMessage);
      subscriptions.set(channel, subscribing);
      subscribing.catch(() => subscriptions.delete(channel));
    }
    return subscriptions.get(channel);
  };

  return async (hit) => {
    await subscribed(hit.key);
    const counted = await count(publisher, settings, hit);
    // The message may arrive before the reply to PUBLISH.
    const { promise: heard, resolve } = Promise.withResolvers();
    waiting.set(hit.opId, resolve);
    let timer;
    try {
      await publisher.publish(hit.key, hit.opId);
      timer = setTimeout(resolve, hearWithinMs, false);
      if (await heard) return counted;
      throw Object.assign(new Error('the subscriber missed the message'), { code: 'not-heard' });
    } finally {
      clearTimeout(timer);
      waiting.delete(hit.opId);
    }
  };
};
