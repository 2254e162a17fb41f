using System.Diagnostics;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Shell;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Placement.Tests;

public sealed class ScriptReaderTests
{
    [Theory]
    [InlineData("osd out 3", "1:osd|out|3")]
    [InlineData("\uFEFF#!/bin/sh\r\n\r\nosd\u00A0out 3\r\n", "3:osd|out|3")]
    [InlineData("$ sudo -E /usr/bin/ceph -s >/dev/null 2>&1 # it's slow", "1:ceph|-s")]
    [InlineData("osd out 3&&osd in 4; osd in 5", "1:osd|out|3 1:osd|in|4 1:osd|in|5")]
    [InlineData("osd \\\n  out 3\nosd in 3", "1:osd|out|3 3:osd|in|3")]
    [InlineData("osd pool rename 'a #$b' \"c;\\\"d\"", "1:osd|pool|rename|a #$b|c;\"d")]
    [InlineData("osd pool rename a#b ''", "1:osd|pool|rename|a#b|")]
    [InlineData("```sh\n[ceph: root@a /]# x\nroot@pve:~# y\nbash-4.4$ z\n```", "2:x 3:y 4:z")]
    [InlineData("kubectl -n rook-ceph exec -it deploy/tools -- ceph -s\ncephadm shell --fsid 1 -- ceph df", "1:ceph|-s 2:ceph|df")]
    [InlineData("\nssh -p 22 root@a 'sudo x; y 1'", "2:x 2:y|1")]
    [InlineData("x osd.<osd id> {osd-id} OSD_ID $OSD_ID", "1:x|osd.3|3|3|3")]
    [InlineData("OSD_ID=4; x $OSD_ID; OSD_ID=$1; x $OSD_ID", "1:x|4 1:x|3")]
    [InlineData("cat <<'END'\nit's text\nEND\nx", "1:cat 4:x")]
    public void Commands_are_split_as_a_shell_would(string script, string expected)
    {
        var commands = Read(script);

        Assert.Equal(expected, string.Join(' ', commands.Select(static command => $"{command.Line}:{string.Join('|', command.Words)}")));
        Assert.DoesNotContain(commands, static command => command.Gap is not null || command.IsConditional);
    }

    [Theory]
    [InlineData("x $id")]
    [InlineData("x `cat ids`")]
    [InlineData("x $((1 + 2))")]
    [InlineData("a=1; x {$a..3}")]
    [InlineData("a=1; [ -e f ] && a=2; x $a")]
    [InlineData("a=1; read a; x $a")]
    [InlineData("a=1; ((a++)); x $a")]
    [InlineData("a=1; ssh h 'x $a'")]
    public void A_value_that_is_not_constant_is_unknown(string script) => Assert.NotNull(UnknownValue.Explain(Read(script)[^1].Words));

    [Theory]
    [InlineData("osd out 1\nosd out '2\nosd out 3", "line 2: the quote ' is not closed")]
    [InlineData("\nfor i in 1; do\nx", "line 2: 'done' is missing")]
    [InlineData("for i in {0..2000}; do x; done", "the script has more than 2000 commands")]
    [InlineData("for i in {1..1000000000}; do x; done", "expands to more than")]
    [InlineData("for i in $(seq 1000000000); do x; done", "expands to more than")]
    [InlineData("for ((i = 0; i < 1000000000; i++)); do x; done", "expands to more than")]
    [InlineData("x {1..999}{1..999}{1..999}", "expands to more than")]
    [InlineData("a=x; for i in {1..99}; do a=$a$a; done", "expands to more than")]
    [InlineData("f() { f; }; f", "nested")]
    [InlineData("x\n\u001b[0m", "line 2: the script is not plain text")]
    public void A_bad_script_is_an_error(string script, string expected) =>
        Assert.Contains(expected, Assert.Throws<ModuleCallException>(() => Read(script)).Message, StringComparison.Ordinal);

    [Fact]
    public void Random_syntax_is_read_or_refused()
    {
        var tokens = "for while until if then else fi do done case esac in ( ) { } [[ ]] (( $( ${ ` ' \" \\ ; ;; & && | < << > # $ a= a 1"
            .Split(' ').Concat([" ", " ", " ", "\n", "ssh ", "sudo ", "f() ", "{1..2}", "$a"]).ToArray();
        var random = new Random(1);
        var scripts = Enumerable.Range(0, 3000)
            .Select(seed => string.Join(seed % 2 == 0 ? "" : " ", random.GetItems(tokens, 1 + (seed % 9))))
            .Concat(tokens.Select(static token => string.Concat(Enumerable.Repeat(token + " ", 3000))));

        Assert.All(scripts, static script => Assert.True(Record.Exception(() => Read(script)) is null or ModuleCallException));
    }

    [Fact]
    public async Task Generated_scripts_expand_as_in_bash()
    {
        Assert.SkipUnless(File.Exists("/bin/bash"), "bash is not installed");
        var token = TestContext.Current.CancellationToken;
        var scripts = Enumerable.Range(0, 200).Select(static seed => new RandomScript(seed).Generate()).ToList();
        using var bash = Process.Start(new ProcessStartInfo("/bin/bash") { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        var output = bash.StandardOutput.ReadToEndAsync(token);
        await bash.StandardInput.WriteAsync($"stub() {{ printf '[%s]' stub \"$@\"; }}\n{string.Join("\necho END\n", scripts)}\n");
        bash.StandardInput.Close();

        var printed = (await output).Split("END\n");

        Assert.Equal(scripts.Count, printed.Length);
        Assert.All(scripts.Zip(printed), static pair =>
        {
            var words = Read(pair.First).Where(static command => command.Words[0] == "stub").SelectMany(static command => command.Words);
            Assert.Equal(pair.Second, string.Concat(words.Select(static word => $"[{word}]")));
        });
    }

    private static List<ScriptCommand> Read(string script) => ScriptReader.Read(
        new AssessmentRequest(script) { Variables = new Dictionary<string, string> { ["OSD_ID"] = "3" } }, static _ => null);
}
