package command

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func (a *app) backup() *cobra.Command {
	var path string
	command := a.clusterCommand("backup", "Back up the cluster's state to a file",
		"Save a consistent snapshot of keys, work, jobs and locks to a file. The file is written atomically.",
		func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			agent, err := anyAgent(ctx, server, r)
			if err != nil {
				return err
			}
			defer agent.Close()
			response, err := agent.Send(ctx, http.MethodGet, "/raft/backup", nil)
			if err != nil {
				return withoutRaft(err, r)
			}
			content := response.Body
			defer content.Close()
			if lacking, err := strconv.Atoi(response.Header.Get("Ringrift-Lacking-Items")); err == nil {
				a.note("The backup lacks %s that a voter cannot read. Run %s for details.", finishedItems(lacking), r.Command("status"))
			}
			if path == "-" {
				_, err := io.Copy(a.out, content)
				return err
			}
			if path == "" {
				path = fmt.Sprintf("%s-%s.gz", r.Name, time.Now().UTC().Format("20060102T150405Z"))
			}
			size, err := saveAs(path, func(to io.Writer) error {
				// Read through while it is written: a backup that was cut is no backup.
				return checkWhole(io.TeeReader(content, to))
			})
			if err != nil {
				return err
			}
			a.say("%s: %s of %s", path, text.Bytes(size), r.Name)
			return nil
		})
	command.Flags().StringVarP(&path, "file", "f", "", "Output file, or - for standard output (default NAME-TIME.gz)")
	return command
}

func checkWhole(compressed io.Reader) error {
	content, err := gzip.NewReader(compressed)
	if err == nil {
		_, err = io.Copy(io.Discard, content)
	}
	if err != nil {
		return problem.New(problem.Failed, "The backup is incomplete or corrupt: %v", err)
	}
	return nil
}

// saveAs writes a file that only its owner may read, under its name when it is whole.
func saveAs(path string, write func(io.Writer) error) (int64, error) {
	if there, err := os.Stat(path); err == nil && !there.Mode().IsRegular() {
		return 0, problem.New(problem.Usage, "%s is not a regular file. To write to standard output, use -f -", path)
	}
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return 0, err
	}
	defer os.Remove(file.Name()) // Gone already where all went well.
	defer file.Close()
	if err := write(file); err != nil {
		return 0, err
	}
	size, err := file.Seek(0, io.SeekCurrent)
	if err == nil {
		err = file.Sync()
	}
	if err == nil {
		err = file.Close()
	}
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	return size, err
}

func (a *app) restore() *cobra.Command {
	var path string
	var yes bool
	command := a.clusterCommand("restore", "Replace the cluster's state with a backup",
		"Replace all keys, work, jobs and locks with a backup. Prompts for confirmation unless --yes is set.",
		func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			content, err := a.openBackup(path)
			if err != nil {
				return err
			}
			defer content.close()
			agent, err := authorized(ctx, server, r)
			if err != nil {
				return err
			}
			defer agent.Close()
			if !yes {
				if err := a.confirm(server, r, path); err != nil {
					return err
				}
			}
			body, err := content.all()
			if err != nil {
				return err
			}
			answer, err := agent.Do(ctx, http.MethodPost, "/raft/restore", body)
			if err != nil {
				return withoutRaft(err, r)
			}
			_ = answer.Close()
			a.say("%s restored from the backup.", r.Name)
			return nil
		})
	command.Flags().StringVarP(&path, "file", "f", "", "Backup file, or - for standard input")
	command.Flags().BoolVarP(&yes, "yes", "y", false, "Do not prompt for confirmation")
	_ = command.MarkFlagRequired("file")
	return command
}

// openBackup opens a backup that is whole; close it in the end. How large one may be the agents say, for it depends on their memory.
func (a *app) openBackup(path string) (*backupFile, error) {
	content, err := a.readable(path)
	if err != nil {
		return nil, problem.New(problem.Usage, "The backup cannot be read: %v", err)
	}
	if err := checkWhole(content); err != nil {
		content.close()
		return nil, err
	}
	return content, nil
}

// readable is a file that can be read twice: a pipe, such as <(gpg -d backup), is copied.
func (a *app) readable(path string) (*backupFile, error) {
	if path == "-" {
		return spool(a.in)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if about, err := file.Stat(); err == nil && about.Mode().IsRegular() {
		return &backupFile{file, false}, nil
	}
	defer file.Close()
	return spool(file)
}

// backupFile is removed when it is closed, where it is a copy.
type backupFile struct {
	*os.File
	copied bool
}

// spool copies what can be read once.
func spool(from io.Reader) (*backupFile, error) {
	file, err := os.CreateTemp("", "ringrift-restore-*")
	if err != nil {
		return nil, err
	}
	content := &backupFile{file, true}
	if _, err = io.Copy(file, from); err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		content.close()
	}
	return content, err
}

// all is everything from the beginning.
func (f *backupFile) all() (*io.SectionReader, error) {
	about, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return io.NewSectionReader(f, 0, about.Size()), nil
}

func (f *backupFile) close() {
	_ = f.Close()
	if f.copied {
		_ = os.Remove(f.Name())
	}
}

func (a *app) confirm(server *kube.Server, r *cluster.Resource, path string) error {
	effect := fmt.Sprintf("This replaces all keys, work, jobs and locks of %s. To save them first, run: %s", r.Name, r.BackupCommand(time.Now()))
	return a.confirmByName(server, r, []string{effect}, path != "-")
}

// confirmByName has the cluster's name typed. The input is not free if it carries data.
func (a *app) confirmByName(server *kube.Server, r *cluster.Resource, effects []string, inputIsFree bool) error {
	a.note("This acts on %s in %s.", r.Name, server.Place())
	for _, effect := range effects {
		a.note("%s", effect)
	}
	file, ok := a.in.(*os.File)
	if !inputIsFree || !ok || !term.IsTerminal(int(file.Fd())) {
		return problem.New(problem.Usage, "Cannot prompt without a terminal: pass --yes to confirm.")
	}
	fmt.Fprint(a.err, "Type the cluster's name to confirm: ")
	var typed string
	_, err := fmt.Fscanln(file, &typed)
	if err != nil && !errors.Is(err, io.EOF) && err.Error() != "unexpected newline" {
		return err
	}
	if strings.TrimSpace(typed) != r.Name {
		return problem.New(problem.Usage, "Nothing was changed.")
	}
	return nil
}
