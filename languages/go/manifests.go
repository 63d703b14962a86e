package mockube

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// text is a concatenation of manifests. It tracks the source of each one for error messages.
type text struct {
	lines   []string
	sources []source
}

type source struct {
	first int
	name  string
}

var isText = regexp.MustCompile(`[\r\n]|^\s*[\[{]`)

// read loads manifests from files, directories and strings. An argument that has several lines or starts with "{" or
// "[" is manifest text, and any other is a path.
func read(manifests []string) (*text, error) {
	all := &text{}
	for _, manifest := range manifests {
		if isText.MatchString(manifest) {
			all.add("the text", manifest)
			continue
		}
		files, err := filesIn(manifest)
		if err != nil {
			return nil, fmt.Errorf("apply: %w", err)
		}
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				return nil, fmt.Errorf("apply: %w", err)
			}
			all.add(file, decode(content))
		}
	}
	return all, nil
}

// filesIn returns place if it is a file, or else all manifests under it, recursively. Hidden entries are skipped.
func filesIn(place string) (files []string, err error) {
	err = filepath.WalkDir(place, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == place {
			if err == nil && !entry.IsDir() {
				files = append(files, path)
			}
			return err
		}
		if strings.HasPrefix(entry.Name(), ".") {
			if entry.IsDir() {
				return filepath.SkipDir
			}
			return nil
		}
		switch strings.ToLower(filepath.Ext(path)) {
		case ".yaml", ".yml", ".json":
			if !entry.IsDir() {
				files = append(files, path)
			}
		}
		return nil
	})
	return files, err
}

// decode converts UTF-8, or UTF-16 with a byte order mark, to a string.
func decode(content []byte) string {
	var order binary.ByteOrder
	switch {
	case len(content) >= 2 && content[0] == 0xff && content[1] == 0xfe:
		order = binary.LittleEndian
	case len(content) >= 2 && content[0] == 0xfe && content[1] == 0xff:
		order = binary.BigEndian
	default:
		return strings.TrimPrefix(string(content), "\ufeff")
	}
	units := make([]uint16, 0, len(content)/2)
	for at := 2; at+1 < len(content); at += 2 {
		units = append(units, order.Uint16(content[at:]))
	}
	return string(utf16.Decode(units))
}

func (t *text) add(name, content string) {
	if len(t.lines) > 0 {
		t.lines = append(t.lines, "---")
	}
	t.sources = append(t.sources, source{len(t.lines) + 1, name})
	t.lines = append(t.lines, strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(content), "\n")...)
}

func (t *text) String() string { return strings.Join(t.lines, "\n") }

var places = regexp.MustCompile(`\bthe text(?:, line (\d+))?:`)

// explain replaces the server's references to lines of "the text" with the source file and line.
func (t *text) explain(message string) string {
	return places.ReplaceAllStringFunc(message, func(place string) string {
		line, err := strconv.Atoi(places.FindStringSubmatch(place)[1])
		if err != nil {
			return t.sources[0].name + ":"
		}
		found := t.sources[0]
		for _, candidate := range t.sources {
			if candidate.first <= line {
				found = candidate
			}
		}
		return fmt.Sprintf("%s, line %d:", found.name, line-found.first+1)
	})
}
