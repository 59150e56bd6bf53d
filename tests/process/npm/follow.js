// Keeps saying at which ports the service "users" is: follow.js FACE PORT..
// What happens when a node is lost is left to each library.
const [face, ...ports] = process.argv.slice(2);
const say = (found) => console.log(`found ${found}`);

const clients = {
    consul() {
        const Consul = require('consul');
        const consul = new Consul({host: '127.0.0.1', port: ports[0]});
        const watch = consul.watch({method: consul.health.service, options: {service: 'users'}, backoffMax: 500});
        watch.on('change', (entries) => say(entries.map((one) => one.Service.Port)));
        watch.on('error', (wrong) => console.log(wrong.message));
    },

    eureka() {
        const {Eureka} = require('eureka-js-client');
        const client = new Eureka({
            instance: {
                app: 'orders', hostName: '127.0.0.1', ipAddr: '127.0.0.1', vipAddress: 'orders',
                port: {$: 9100, '@enabled': true}, dataCenterInfo: {name: 'MyOwn'}},
            eureka: {
                serviceUrls: {default: ports.map((port) => `http://127.0.0.1:${port}/eureka/apps/`)},
                registryFetchInterval: 300, heartbeatInterval: 700, requestRetryDelay: 10}});
        client.on('registryUpdated', () => say(client.getInstancesByAppId('USERS').map((one) => one.port.$)));
        client.start();
    },

    dns() {
        const {Resolver} = require('dns');
        const resolver = new Resolver({timeout: 500});
        resolver.setServers(ports.map((port) => `127.0.0.1:${port}`));
        setInterval(() => resolver.resolveSrv('users.shoal.internal', (wrong, places) => (
            wrong ? console.log(wrong.message) : say(places.map((one) => one.port)))), 200);
    },
};

clients[face]();
