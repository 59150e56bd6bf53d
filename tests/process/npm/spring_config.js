// What a program does with the npm package "cloud-config-client": spring_config.js APPLICATION PROFILES URL...
// It prints the configuration from the first server that responds.
const client = require('cloud-config-client');

const [name, profiles, ...endpoints] = process.argv.slice(2);

(async () => {
    for (const endpoint of endpoints) {
        try {
            const config = await client.load({endpoint, name, profiles: profiles.split(','), label: 'main'});
            return console.log(JSON.stringify(config.toObject()));
        } catch (wrong) {
            if (endpoint === endpoints.at(-1)) throw wrong;
        }
    }
})();
