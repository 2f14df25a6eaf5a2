replica:
  # partition: a master refuses writes once no replica has answered for 10 s.
  configuration: min-replicas-to-write 1
