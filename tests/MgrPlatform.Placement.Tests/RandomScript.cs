namespace MgrPlatform.Placement.Tests;

/// <summary>Generates a script of the subset of bash that <c>preview</c> reads. Its only program is <c>stub</c>.</summary>
internal sealed class RandomScript(int seed)
{
    private readonly Random _random = new(seed);

    public string Generate() =>
        $"a=1 b='x  y' e= l=(p 'q r')\nf() {{ local a=$1; stub {Words()} \"$@\" $2; }}\n{Statements(depth: 2)}";

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Several(int max, string separator, Func<string> next) =>
        string.Join(separator, Enumerable.Range(0, _random.Next(1, max + 1)).Select(_ => next()));

    private string Statements(int depth) => Several(4, Pick("\n", "; ", " # note\n"), () => Statement(depth));

    private string Statement(int depth) => _random.Next(depth > 0 ? 9 : 5) switch
    {
        0 => $"{Pick("", "export ")}{Pick("a", "b")}={Value()}",
        1 => $"f {Words()}",
        2 => $"stub {Words()} {Pick("|| exit 1", "2>/dev/null", "&& stub $a", "\\\n $b")}",
        3 or 4 => $"stub {Words()}",
        5 => $"( {Statements(depth - 1)} )",
        6 => $"{{ {Statements(depth - 1)}; }}",
        _ => $"for {Pick("a", "b")} in {Word()}{Pick("; ", "\n")}do {Statements(depth - 1)}; done",
    };

    private string Words() => Several(3, " ", Word);

    private string Word() => _random.Next(4) > 0 ? Value() : Pick(
        "{1..3}", "osd.{09..11}", "{5..1..2}", "{a..c}", "x{,y}{1,2}", "$(seq 2)", "`seq 4 -2 0`", "$(seq 3 1)", "\"${l[@]}\"", "${l[@]}",
        "x\"${l[@]}\"y", "\"${l[*]}\"");

    private string Value() => Several(2, "", () => Pick(
        "osd.", "-3", "$a.", "${b}", "${e}", "\"$b\"", "\"$e\"", "'$a'", "''", "\\ ", "\\$", "\"\\\"it's\\x\"",
        "${e:-z}", "${l[1]}", "x#y"));
}
