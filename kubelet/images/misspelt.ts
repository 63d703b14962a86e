/**
 * Common misspellings of official images, which do not exist on Docker Hub. A name that a real image could have does
 * not belong here.
 */
export const MISSPELT_IMAGES: ReadonlySet<string> = new Set(
  [
    "ngnix ngninx ngix nignx nginix nginxx ngingx ngnx nginxs ngimx nginz nignix ningx",
    "busybx busyboz busyboxx busyox bussybox buzybox bsuybox busbox busibox",
    "alpin apline alipne alpinne alphine",
    "ubunto ubunut ubutnu ubuntuu ubnutu unbuntu",
    "debain debina debiann",
    "htpd httdp httpdd htttpd",
    "postgress postgrs postgre postgras posgres postgers postrges postgresss",
    "mysq mysqll mysqk mysqul myslq msyql",
    "mogno mogo mongoo",
    "mairadb maraidb mariadbb mariab",
    "reids rediss reddis redsi rdis",
    "rabitmq rabbimq rabbitqm rabitmw rabbbitmq",
    "memcahced memcachd memcahed memchached",
    "pyhton phyton pyton pythno ptyhon",
    "wordpres wordpess worpress wordrpess",
    "hello-wrold helo-world hello-wordl",
    "tomact tomcatt golnag traefick treafik",
  ].flatMap((line) => line.split(" ")),
);
