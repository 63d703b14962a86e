// certificate FOLDER HOST: writes tls.crt and tls.key for HOST, and prints the matching caBundle.
package main

import (
	"encoding/base64"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

func main() {
	folder, host := os.Args[1], os.Args[2]
	certificate, key, err := cert.GenerateSelfSignedCertKey(host, nil, nil)
	if err == nil {
		err = cert.WriteCert(filepath.Join(folder, "tls.crt"), certificate)
	}
	if err == nil {
		err = keyutil.WriteKey(filepath.Join(folder, "tls.key"), key)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(base64.StdEncoding.EncodeToString(certificate))
}
