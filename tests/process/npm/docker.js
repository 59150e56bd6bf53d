// What a program does with the npm package "dockerode": docker.js SOCKET CONTAINER
const Docker = require('dockerode');
const assert = require('assert');
const {once} = require('events');
const {PassThrough} = require('stream');

async function main() {
    const docker = new Docker({socketPath: process.argv[2]});
    assert.equal(String(await docker.ping()), 'OK');
    const listed = await docker.listContainers({all: true, filters: {label: ['tier=front']}});
    assert.equal(listed.length, 2);
    const container = docker.getContainer(process.argv[3]);
    const details = await container.inspect();
    assert(listed.some((one) => one.Id === details.Id));
    assert.equal((await container.stats({stream: false})).id, details.Id);
    assert.equal((await docker.listTasks({filters: {service: ['shop_web']}})).length, 2);
    await assert.rejects(container.stop(), /403.*shoal stop/);
    await assert.rejects(docker.getContainer('nosuch').inspect(), /404.*No such container/);

    const log = await container.logs({follow: true, stdout: true});
    const out = new PassThrough();
    docker.modem.demuxStream(log, out, process.stderr);
    assert.match(String(await once(out, 'data')), /says hello\n/);
    log.destroy();
}

main().catch((wrong) => {
    console.error(wrong);
    process.exit(1);
});
