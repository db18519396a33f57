management:
  endpoints.web.exposure.include: health, metrics, raftkit
  endpoint.health:
    probes.enabled: true
    show-details: always

---
# Start three instances: java -jar target/report-1.jar --instance=1, then 2 and 3.
spring.config.activate.on-profile: "!kubernetes"

raftkit:
  coordination:
    id: n${instance}
    members: n1=127.0.0.1:7001, n2=127.0.0.1:7002, n3=127.0.0.1:7003
    directory: data/n${instance} # must persist across restarts
    http: 127.0.0.1:800${instance} # for the raftkit command

instance: 1

server:
  address: 127.0.0.1
  port: 808${instance}

---
# The pods of report.yaml.
spring.config.activate.on-profile: kubernetes

raftkit:
  coordination:
    stateful-set: {service: report-peers, voters: 3} # port: 7000
    directory: /data
    plain-text: true # trusts all pods; otherwise set tls
