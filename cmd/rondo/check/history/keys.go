package history

// The workloads that use a contact as a key, by the names of their checks.
const (
	RegisterWorkload = "register"
	AppendWorkload   = "append"
	PatchWorkload    = "patches"
)

// The operation kinds of those workloads.
const (
	RegisterRead  = "register-read"
	RegisterWrite = "register-write"
	RegisterCAS   = "register-cas" // sets Value if the register holds Expect
	ListRead      = "list-read"
	ListAppend    = "list-append"
	FieldsRead    = "fields-read" // returns each client's field; 0 if it is not set
	FieldPatch    = "field-patch" // sets the client's own field to a value that is higher than its earlier ones
)

// KeyKinds lists the kinds of KeyOp.
var KeyKinds = []string{RegisterRead, RegisterWrite, RegisterCAS, ListRead, ListAppend, FieldsRead, FieldPatch}

// A KeyOp is an operation on one register, one list or the patched contact. It holds only what any key-value
// store could report, so its checkers cannot depend on Rondo's own ordering.
type KeyOp struct {
	Span
	Kind   string `json:"kind"`
	Key    int    `json:"key"`              // registers and lists are numbered separately
	Value  int    `json:"value,omitempty"`  // the value to write or append; at least 1
	Expect int    `json:"expect,omitempty"` // for RegisterCAS
	Read   []int  `json:"read,omitempty"`   // the result of a read: one value for a register; nil if the key does not exist

	ETag    string `json:"etag,omitempty"`    // of the last successful response
	Chained bool   `json:"chained,omitempty"` // it sent the ETag of the client's previous save, and read nothing
}

// A Span says which client ran an operation, when, and with what outcome.
type Span struct {
	Client  int    `json:"client"`
	BeginUs int64  `json:"begin_us"`
	EndUs   int64  `json:"end_us"`
	Outcome string `json:"outcome"`
	Node    string `json:"node,omitempty"` // the target of the last request
	Code    string `json:"code,omitempty"` // error code, or the text of a client-side error
}

// IsWrite reports whether the operation is a write.
func (o *KeyOp) IsWrite() bool {
	return o.Kind != RegisterRead && o.Kind != ListRead && o.Kind != FieldsRead
}

// Workload returns the name of the operation's workload.
func (o *KeyOp) Workload() string {
	switch {
	case o.IsListOp():
		return AppendWorkload
	case o.Kind == FieldsRead || o.Kind == FieldPatch:
		return PatchWorkload
	}
	return RegisterWorkload
}

// IsListOp reports whether the operation belongs to the list-append workload.
func (o *KeyOp) IsListOp() bool { return o.Kind == ListRead || o.Kind == ListAppend }
