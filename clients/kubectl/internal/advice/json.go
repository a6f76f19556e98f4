package advice

import (
	"encoding/json/jsontext"
	"regexp"
)

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// ApplyToJSON does what Apply does to each string of a JSON document.
func (t Target) ApplyToJSON(document []byte) []byte {
	return jsonString.ReplaceAllFunc(document, func(quoted []byte) []byte {
		// The only error of both calls is invalid UTF-8, which they replace.
		words, _ := jsontext.AppendUnquote(nil, quoted)
		applied, _ := jsontext.AppendQuote(nil, t.Apply(string(words)))
		return applied
	})
}
