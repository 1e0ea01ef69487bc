#!/bin/sh
# Writes the PKCS12 and JKS files of this directory with the JDK's keytool and OpenSSL 3.
# The keys protect nothing.
set -e
rm -f ./*.p12 ./*.jks
key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 36500"
openssl req -x509 $key -subj /CN=ca -keyout ca.key -out ca.crt
openssl req -x509 $key -subj /CN=other -keyout other.key -out other.crt
openssl req -x509 $key -subj /CN=node -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout node.key -out node.crt
openssl pkcs12 -export -in node.crt -inkey node.key -certfile ca.crt -name node -passout pass:storepass -out openssl.p12
copy="-importkeystore -srckeystore openssl.p12 -srcstorepass storepass -srcalias node -deststorepass storepass"
trust="-importcert -noprompt -storepass storepass"
keytool $trust -alias a-other -file other.crt -storetype PKCS12 -keystore keytool.p12
keytool $copy -deststoretype PKCS12 -destkeystore keytool.p12
keytool $copy -deststoretype JKS -destkeypass keypass -destkeystore keytool.jks
keytool $trust -alias ca -file ca.crt -storetype PKCS12 -keystore trust.p12
keytool $trust -alias ca -file ca.crt -storetype JKS -keystore trust.jks
rm ./*.key ./*.crt
