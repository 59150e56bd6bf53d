// What a program does with the npm package "marathon-node": marathon.js TOKEN create|change PORT..
// It takes one URL, so the program uses the first node that answers.
const connect = require('marathon-node');
const assert = require('assert');

const [token, step, ...ports] = process.argv.slice(2);

async function firstThatAnswers() {
    for (const port of ports) {
        const client = connect(`http://127.0.0.1:${port}`, {auth: {user: 'any', pass: token}});
        if (await client.misc.ping().catch(() => '') === 'pong') return client;
    }
    throw new Error('no node answers');
}

async function deployed(client, id) {
    while ((await client.deployments.getList()).some((one) => one.id === id)) {
        await new Promise((resolve) => setTimeout(resolve, 50));
    }
    return (await client.apps.getTasks('/shop/web')).tasks;
}

async function create(client) {
    const definition = {id: '/shop/web', instances: 2, cmd: 'serve', env: {COLOR: 'blue'}, constraints: [['hostname', 'GROUP_BY']],
        container: {docker: {image: 'example/web'}, portMappings: [{containerPort: 80}]}};
    const app = await client.apps.create(definition);
    assert.strictEqual((await deployed(client, app.deployments[0].id)).length, 2);
    await assert.rejects(client.apps.create(definition), {statusCode: 409});
}

async function change(client) {
    const stopped = await client.apps.update('/shop/web', {instances: 0});
    assert.deepStrictEqual(await deployed(client, stopped.deploymentId), []);
    const scaled = await client.apps.update('/shop/web', {instances: 1}, true);
    const [before] = await deployed(client, scaled.deploymentId);
    const after = await deployed(client, (await client.apps.restart('/shop/web')).deploymentId);
    assert.ok(after.length === 1 && after[0].id !== before.id, JSON.stringify(after));
    const {app} = await client.apps.getOne('/shop/web');
    await client.apps.update(app.id, {...app, env: {...app.env, SIZE: 'large'}});
    const [changed] = (await client.apps.getList()).apps;
    assert.deepStrictEqual([changed.env, changed.cmd], [{COLOR: 'blue', SIZE: 'large'}, 'serve']);
    assert.ok((await client.apps.destroy('/shop/web')).deploymentId);
    await assert.rejects(client.apps.getOne('/shop/web'), {statusCode: 404});
}

firstThatAnswers().then({create, change}[step]).catch((wrong) => {
    console.error(wrong.message, wrong.stack);
    process.exit(1);
});
