// Preloaded into mockube. A request with `?bug=PLACE` makes the server that receives it throw in that place.
const { subscribe } = require("node:diagnostics_channel");

subscribe("http.server.request.start", ({ request }) => {
  const place = /[?&]bug=(\w+)/.exec(request.url)?.[1];
  const fail = () => {
    throw new TypeError(`planted in a ${place}`);
  };
  if (place === "timer") setTimeout(fail);
  if (place === "promise") void Promise.resolve().then(fail);
  if (place === "listener") request.socket.once("close", fail).destroy();
});
