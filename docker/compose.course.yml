# The built-in course. Its log has the link to open.
name: mockube-course
services:
  course:
    build: { context: .., target: course }
    init: true
    # the link opens a shell and has no TLS, so keep it on loopback
    ports: ["127.0.0.1:6482:6482"]
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    volumes:
      - progress:/home/node
    # so that a killed container leaves no temporary files
    tmpfs: ["/tmp:exec,mode=1777"]
volumes:
  progress:
