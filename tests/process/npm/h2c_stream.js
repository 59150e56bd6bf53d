// A stream in the shape of a bidirectional gRPC call.
//   serve PORT ADDRESS...   echoes it over HTTP/2 without TLS, and ends it with a trailer
//   serve-tls PORT ADDRESS BASE   does so with TLS, and the files BASE.crt and BASE.key
//   call PORT ADDRESS [HOST]       sends two messages to the gateway, the second after the first echo
const http2 = require('http2');
const [mode, port, ...addresses] = process.argv.slice(2);

function echo(stream) {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.pipe(stream);
}

if (mode === 'serve') {
  const listen = address => new Promise(done => http2.createServer().on('stream', echo).listen(port, address, done));
  Promise.all(addresses.map(listen)).then(() => console.log('listening'));
} else if (mode === 'serve-tls') {
  const read = extension => require('fs').readFileSync(`${addresses[1]}.${extension}`);
  http2.createSecureServer({ cert: read('crt'), key: read('key') }).on('stream', echo)
    .listen(port, addresses[0], () => console.log('listening'));
} else {
  const session = http2.connect(`https://${addresses[0]}:${port}`, { servername: 'grpc.test', rejectUnauthorized: false });
  const stream = session.request({
    ':method': 'POST', ':authority': addresses[1] || 'grpc.test', 'content-type': 'application/grpc', te: 'trailers',
  });
  stream.on('data', data => {
    console.log(`echo ${data}`);
    if (`${data}` === 'one') stream.end('two');
  });
  let status;
  stream.on('trailers', trailers => { status = trailers['grpc-status']; });
  stream.on('end', () => {
    console.log(`grpc-status ${status}`);
    session.close();
  });
  stream.write('one');
}
