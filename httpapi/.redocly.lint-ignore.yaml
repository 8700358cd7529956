openapi.yaml:
  # Released paths. /v1/rules/templates/{name} comes first: no rule may be called templates,
  # and no template is called diff, lint and so on.
  no-ambiguous-paths:
    - '#/paths/~1v1~1rules~1{id}~1diff'
    - '#/paths/~1v1~1rules~1{id}~1lint'
    - '#/paths/~1v1~1rules~1{id}~1pause'
    - '#/paths/~1v1~1rules~1{id}~1publish'
    - '#/paths/~1v1~1rules~1{id}~1resume'
    - '#/paths/~1v1~1rules~1{id}~1revisions'
    - '#/paths/~1v1~1rules~1{id}~1rollback'
    - '#/paths/~1v1~1rules~1{id}~1runs'
    - '#/paths/~1v1~1rules~1{id}~1test'
    - '#/paths/~1v1~1rules~1{id}~1try'
  # They refuse nothing.
  operation-4xx-response:
    - '#/paths/~1livez/get/responses'
    - '#/paths/~1openapi.yaml/get/responses'
    - '#/paths/~1readyz/get/responses'
    - '#/paths/~1servez/get/responses'
    - '#/paths/~1uptimez/get/responses'
    - '#/paths/~1v1~1sign-in~1openid/get/responses'
    - '#/paths/~1v1~1sign-in~1openid~1callback/get/responses'
    - '#/paths/~1reset-password/get/responses'
    - '#/paths/~1set-password/get/responses'
    - '#/paths/~1sign-in/get/responses'
    - '#/paths/~1signed-in/get/responses'
  # They lead browsers elsewhere.
  operation-2xx-response:
    - '#/paths/~1v1~1sign-in~1openid/get/responses'
    - '#/paths/~1v1~1sign-in~1openid~1callback/get/responses'
