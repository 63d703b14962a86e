import { executable, folder } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { writeAndReturn } from "../../lib/io/write.js";
import type { Image, ImageCatalogue } from "../image.js";

const TEXT = `
Hello from Docker!
This message shows that your installation appears to be working correctly.

To generate this message, Docker took the following steps:
 1. The Docker client contacted the Docker daemon.
 2. The Docker daemon pulled the "hello-world" image from the Docker Hub.
    (amd64)
 3. The Docker daemon created a new container from that image which runs the
    executable that produces the output you are currently reading.
 4. The Docker daemon streamed that output to the Docker client, which sent it
    to your terminal.

To try something more ambitious, you can run an Ubuntu container with:
 $ docker run -it ubuntu bash

Share images, automate workflows, and more with a free Docker ID:
 https://hub.docker.com/

For more examples and ideas, visit:
 https://docs.docker.com/get-started/

`;

const hello: Program = (process) => writeAndReturn(process.stdout, TEXT);

const image: Image = { command: ["/hello"], layer: folder({ hello: executable(hello) }), isComplete: true };

export const HELLO_WORLD: ImageCatalogue = { "library/hello-world": () => image };
