// Two Dubbo programs that find each other through Nacos: dubbo.js provider|consumer PORT
const net = require('net');
const ip = require('ip');
// The package's index would also load the native client of ZooKeeper.
const {Nacos} = require('apache-dubbo-registry/lib/registry-nacos');

const [role, port] = process.argv.slice(2);
const dubboInterface = 'org.example.Greeter';
const meta = {group: 'shop', version: '1.0.0'};
const logger = {debug() {}, info() {}, warn: console.log, error: console.log};
const registry = Nacos({connect: `127.0.0.1:${port}`, logger});

// Both register the address that `ip` finds, which is kept on the loopback here.
const roles = {
    provider() {
        const {DubboService, dubboSetting} = require('apache-dubbo-service');
        ip.address = () => '127.0.0.1';
        const greeter = {dubboInterface, methods: {greet: (name) => `hello, ${name}`}};
        DubboService.from({registry, services: {greeter}, dubboSetting: dubboSetting.match(dubboInterface, meta)});
    },

    consumer() {
        const {Dubbo, dubboSetting, java} = require('apache-dubbo-consumer');
        // A consumer also registers and connects to itself, at port 80 unless its address has another.
        const own = net.createServer().listen(0, '127.0.0.2', async () => {
            ip.address = () => `127.0.0.2:${own.address().port}`;
            const methods = {greet: (name) => [java.String(name)]};
            const greeter = (dubbo) => dubbo.proxyService({dubboInterface, methods});
            const dubbo = new Dubbo({application: {name: 'shop'}, registry, services: {greeter},
                dubboInvokeTimeout: 50000, dubboSetting: dubboSetting.match(dubboInterface, meta)});
            const {res, err} = await dubbo.service.greeter.greet('shoal');
            console.log(err || res);
            process.exit(0);
        });
    },
};

roles[role]();
