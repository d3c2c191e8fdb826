# rota apply -f examples/scripts && rota job run disk-report --wait
kind: job
name: disk-report
spec:
  description: Says how full the disks are. Nodes need Python, and nothing else.
  schedule: "0 6 * * *"
  shell:
    script: {file: report.py}
    files:
      sizes.py: {file: sizes.py}
      conf/folders.txt: |
        /
        /tmp
