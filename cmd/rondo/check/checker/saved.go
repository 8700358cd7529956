package checker

import "github.com/rondohq/rondo/cmd/rondo/check/history"

// CheckSavedRun loads the run in dir, and checks it. It needs no cluster, and changes no file.
func CheckSavedRun(dir string) (*history.Run, Verdict, error) {
	run, err := history.Load(dir)
	if err != nil {
		return nil, Verdict{}, err
	}
	if run.Config.IsDrill() {
		return run, CheckDrill(run, run.End.Digests), nil
	}
	return run, CheckRun(run), nil
}
