package text

import "strings"

// Style is what a piece of text means, which a terminal with colours shows.
type Style int

// The styles there are.
const (
	Plain Style = iota
	Strong
	Dim
	Good
	Warn
	Bad
)

var codes = map[Style]string{Strong: "\x1b[1m", Dim: "\x1b[2m", Good: "\x1b[32m", Warn: "\x1b[33m", Bad: "\x1b[31m"}

const reset = "\x1b[0m"

// Span is a piece of text in one style.
type Span struct {
	Style Style
	Text  string
}

// Node is a line of a tree, which may need several lines of a terminal, and what belongs to it.
type Node struct {
	Spans    []Span
	Children []Node
	// unbroken leaves a long line to the terminal.
	unbroken bool
}

// Line is a node without children.
func Line(spans ...Span) Node { return Node{Spans: spans} }

// Say is a plain line.
func Say(words string) Node { return Line(Span{Text: words}) }

// Advice is a plain line. If it is a command, it is not broken, so that it can be copied.
func Advice(words string) Node {
	node := Say(words)
	node.unbroken = strings.HasPrefix(words, "kubectl ")
	return node
}

// With returns the node with more children.
func (n Node) With(children ...Node) Node {
	n.Children = append(n.Children[:len(n.Children):len(n.Children)], children...)
	return n
}

// Lines counts the nodes of a tree.
func (n Node) Lines() int {
	count := 1
	for _, child := range n.Children {
		count += child.Lines()
	}
	return count
}

// Screen is what a tree is drawn on.
type Screen struct {
	// Width in columns; longer lines are broken between words. 0: there is no end.
	Width int
	// Height in lines, for those who leave something out to fit. 0: there is no end.
	Height int
	Colour bool
	// Rewrite changes each span before lines are broken; nil leaves them as they are.
	Rewrite func(string) string
}

// Draw returns the trees as text, which ends in a line feed.
func (s Screen) Draw(roots ...Node) string {
	var b strings.Builder
	for _, root := range roots {
		s.draw(&b, root, "", "")
	}
	return b.String()
}

func (s Screen) draw(b *strings.Builder, node Node, first, rest string) {
	hanging := rest + "  "
	if len(node.Children) > 0 {
		hanging = rest + "│ "
	}
	paper := s
	if node.unbroken {
		paper.Width = 0
	}
	for i, line := range paper.wrap(node.Spans, s.Width-widths.StringWidth(first)) {
		if i == 0 {
			b.WriteString(first)
		} else {
			b.WriteString(hanging)
		}
		b.WriteString(line)
		b.WriteByte('\n')
	}
	for i, child := range node.Children {
		if i == len(node.Children)-1 {
			s.draw(b, child, rest+"└─ ", rest+"   ")
		} else {
			s.draw(b, child, rest+"├─ ", rest+"│  ")
		}
	}
}

type cell struct {
	char  rune
	style Style
}

// wrap breaks between words, and within a word only where it is longer than a line. The second line on has two columns less.
func (s Screen) wrap(spans []Span, width int) []string {
	var cells []cell
	for _, span := range spans {
		if s.Rewrite != nil {
			span.Text = s.Rewrite(span.Text)
		}
		for _, char := range Visible(span.Text) {
			cells = append(cells, cell{char, span.Style})
		}
	}
	if s.Width <= 0 {
		return []string{s.paint(cells)}
	}
	const least = 10 // In a terminal that is narrower than the tree is deep lines run over rather than becoming letters.
	var lines []string
	for room := max(width, least); ; room = max(width-2, least) {
		end, next := split(cells, room)
		lines = append(lines, s.paint(cells[:end]))
		if next >= len(cells) {
			return lines
		}
		cells = cells[next:]
	}
}

// split returns where the first line ends, and where the next begins.
func split(cells []cell, room int) (end, next int) {
	used, space := 0, -1
	for i, c := range cells {
		used += widths.RuneWidth(c.char)
		if used > room {
			if c.char == ' ' {
				space = i
			}
			if space <= 0 {
				return max(i, 1), max(i, 1)
			}
			next = space
			for next < len(cells) && cells[next].char == ' ' {
				next++
			}
			return space, next
		}
		if c.char == ' ' {
			space = i
		}
	}
	return len(cells), len(cells)
}

func (s Screen) paint(cells []cell) string {
	for len(cells) > 0 && cells[len(cells)-1].char == ' ' {
		cells = cells[:len(cells)-1]
	}
	var b strings.Builder
	style := Plain
	for _, c := range cells {
		if s.Colour && c.style != style {
			if style != Plain {
				b.WriteString(reset)
			}
			b.WriteString(codes[c.style])
			style = c.style
		}
		b.WriteRune(c.char)
	}
	if style != Plain {
		b.WriteString(reset)
	}
	return b.String()
}

// Columns makes a line of each row, its cells below each other. The last cell of a row is as long as it likes.
func Columns(rows [][]Span) []Node {
	var wide []int
	for _, row := range rows {
		for i, span := range row {
			if i == len(wide) {
				wide = append(wide, 0)
			}
			if i < len(row)-1 {
				wide[i] = max(wide[i], widths.StringWidth(Visible(span.Text)))
			}
		}
	}
	nodes := make([]Node, 0, len(rows))
	for _, row := range rows {
		var spans []Span
		for i, span := range row {
			spans = append(spans, span)
			if i < len(row)-1 {
				gap := wide[i] - widths.StringWidth(Visible(span.Text)) + 2
				spans = append(spans, Span{Text: strings.Repeat(" ", gap)})
			}
		}
		nodes = append(nodes, Line(spans...))
	}
	return nodes
}
