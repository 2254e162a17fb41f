using MgrPlatform.Cli.Dev;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class LineEditorTests
{
    private readonly LineEditor _editor = new();

    private string Shown => $"{_editor.Before}|{_editor.After}";

    [Theory]
    [InlineData("", "Backspace Delete LeftArrow RightArrow UpArrow DownArrow ^W ^RightArrow", "|")]
    [InlineData("osd out 3", "LeftArrow LeftArrow Backspace", "osd ou| 3")]
    [InlineData("osd out 3", "Home Delete RightArrow", "s|d out 3")]
    [InlineData("osd out ", "^W", "osd |")]
    [InlineData("osd out 3", "^A ^RightArrow ^RightArrow ^K", "osd out|")]
    [InlineData("osd out 3", "^LeftArrow ^U ^E", "3|")]
    [InlineData("ae\u0301\U0001F419", "LeftArrow Backspace", "a|\U0001F419")]
    public void Keys_move_the_cursor_and_delete(string text, string keys, string expected)
    {
        Type(text);

        Assert.Equal(expected, Press(keys));
    }

    [Fact]
    public void The_history_skips_blank_and_repeated_lines_and_keeps_the_unfinished_one()
    {
        foreach (var line in (string[])["one", "two", " ", "two"])
        {
            Type(line);
            Assert.Equal(line, _editor.Submit());
        }

        Type("thr");

        Assert.Equal("one|", Press("UpArrow UpArrow"));
        Assert.Equal("two|", Press("UpArrow DownArrow"));
        Assert.Equal("thr|", Press("DownArrow"));
    }

    [Theory]
    [InlineData("s|")]
    [InlineData("stop |", "stop")]
    [InlineData("sta|", "start", "status")]
    public void Completion_adds_what_the_candidates_share(string expected, params string[] candidates)
    {
        Type("s");

        Assert.Equal(candidates.Length > 0, _editor.Complete("s", candidates));
        Assert.Equal(expected, Shown);
    }

    [Fact]
    public void A_long_line_shows_the_part_at_the_cursor()
    {
        Type("abc日本語");
        Assert.Equal(("本語", ""), _editor.View(5));

        Press("Home RightArrow");
        Assert.Equal(("a", "bc日"), _editor.View(5));
    }

    private void Type(string text)
    {
        foreach (var character in text)
        {
            _editor.Press(new ConsoleKeyInfo(character, ConsoleKey.None, shift: false, alt: false, control: false));
        }
    }

    private string Press(string keys)
    {
        foreach (var key in keys.Split(' '))
        {
            _editor.Press(new ConsoleKeyInfo('\0', Enum.Parse<ConsoleKey>(key.TrimStart('^')), shift: false, alt: false, key[0] == '^'));
        }

        return Shown;
    }
}
