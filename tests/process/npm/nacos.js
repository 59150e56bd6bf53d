// What programs do with the npm package "nacos": nacos.js once|follow PORTS [PASSWORD]
const {NacosConfigClient, NacosNamingClient} = require('nacos');
const assert = require('assert');

const [mode, ports, password] = process.argv.slice(2);
const servers = ports.split(',').map((port) => `127.0.0.1:${port}`);
const login = password ? {username: 'any', password} : {};
const logger = {debug() {}, info() {}, warn: (wrong) => console.log(wrong.message), error: console.log};
const naming = new NacosNamingClient({serverList: servers, logger, ...login});
const config = new NacosConfigClient({serverAddr: servers, cacheDir: process.env.NACOS_CACHE, ...login});
const item = {dataId: 'app.yml', group: 'DEFAULT_GROUP'};

const modes = {
    async once() {
        assert.strictEqual(await naming.getServerStatus(), 'UP');
        const sent = {ip: '192.0.2.1', port: 9100, weight: 2.5, metadata: {methods: 'get,'.repeat(500), zone: 'é'}};
        await naming.registerInstance('orders', sent);
        const [found] = await naming.selectInstances('orders', undefined, '', true, false);
        assert.deepStrictEqual({...found, ...sent}, found);
        await naming.deregisterInstance('orders', sent);
        assert.deepStrictEqual(await naming.getAllInstances('nothing', undefined, '', false), []);

        const heard = [];
        const text = 'a: "é & 100% + #1"\n';
        assert.strictEqual(await config.getConfig(item.dataId, item.group), null);
        await new Promise((done, fail) => config.subscribe(item, (content) => {
            heard.push(content);
            if (heard.length === 1) config.publishSingle(item.dataId, item.group, text).catch(fail);
            if (heard.length === 2) config.remove(item.dataId, item.group).catch(fail);
            if (heard.length === 3) done();
        }));
        assert.deepStrictEqual(heard, [null, text, null]);
        process.exit(0);
    },

    // What happens when a node is lost is left to the library.
    async follow() {
        await naming.registerInstance('orders', {ip: '192.0.2.1', port: 9100});
        naming.subscribe('users', (hosts) => console.log(`found ${hosts.map((one) => one.port)}`));
        config.on('error', logger.warn);
        config.subscribe(item, (content) => console.log(`configured ${content}`));
    },
};

naming.ready().then(modes[mode]);
