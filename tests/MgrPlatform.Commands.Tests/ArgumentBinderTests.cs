using System.Text.Json;

namespace MgrPlatform.Commands.Tests;

public sealed class ArgumentBinderTests
{
    private static readonly CommandTable Table = CommandTable.Empty.With("test",
    [
        new("fs status name=fs,type=CephString,req=false", "Show file systems", "r"),
        new("fs ls", "List file systems", "r"),
        new("fs dump name=epoch,type=CephInt,range=0,req=false", "Dump", "r"),
        new("osd in name=ids,type=CephOsdName,n=N", "Put in", "rw"),
        new("crash prune name=keep,type=CephInt,range=0|10 name=really,type=CephBool,req=false", "Prune", "rw"),
        new("fs snap add name=path,type=CephString name=snap_name,type=CephString,req=false", "Add", "rw"),
        new("weigh name=weight,type=CephFloat,range=0.0|1.0 -- name=note,type=CephString,req=false", "Weigh", "rw"),
        new("greet name=people,type=CephString,n=N name=times,type=CephInt,req=false", "Greet", "r"),
        new("dismiss name=who,type=CephString name=yes-i-really-mean-it,type=CephString,req=false", "Dismiss", "rw"),
        new("reach name=from,type=CephIPAddr name=to,type=CephIPAddr", "Reach", "rw"),
        new("list name=format,type=CephChoices,strings=plain|json,req=false", "List", "r"),
        new("drain name=host,type=CephString name=force,type=CephBool,req=false name=zap,type=CephBool,req=false", "Drain", "rw"),
        new("drop name=what,type=CephString name=force,type=CephBool,req=false name=group,type=CephString,req=false", "Drop", "rw"),
        new("down name=ids,type=CephString,n=N name=dead,type=CephBool,req=false", "Mark down", "rw"),
        new("pair name=both,type=CephInt,n=2", "Pair", "r"),
    ]).Table;

    [Theory]
    [InlineData("fs status", """{"prefix":"fs status"}""")]
    [InlineData("fs status cephfs", """{"prefix":"fs status","fs":"cephfs"}""")]
    [InlineData("fs status cephfs --format json", """{"prefix":"fs status","fs":"cephfs","format":"json"}""")]
    [InlineData("-f json-pretty fs status", """{"prefix":"fs status","format":"json-pretty"}""")]
    [InlineData("fs status --fs=cephfs --format=xml", """{"prefix":"fs status","fs":"cephfs","format":"xml"}""")]
    [InlineData("osd in 1 osd.2 3", """{"prefix":"osd in","ids":[1,2,3]}""")]
    [InlineData("osd in 1,2", """{"prefix":"osd in","ids":[1,2]}""")]
    [InlineData("crash prune 5 --really", """{"prefix":"crash prune","keep":5,"really":true}""")]
    [InlineData("crash prune --really --keep 0x5", """{"prefix":"crash prune","really":true,"keep":5}""")]
    [InlineData("crash prune 5 false", """{"prefix":"crash prune","keep":5,"really":false}""")]
    [InlineData("fs snap add / --snap-name x", """{"prefix":"fs snap add","path":"/","snap_name":"x"}""")]
    [InlineData("fs snap add / --snap_name x", """{"prefix":"fs snap add","path":"/","snap_name":"x"}""")]
    [InlineData("weigh 1 --note hello", """{"prefix":"weigh","weight":1.0,"note":"hello"}""")]
    [InlineData("greet a,b c --times 2", """{"prefix":"greet","people":["a,b","c"],"times":2}""")]
    [InlineData("down --dead 1 0", """{"prefix":"down","dead":true,"ids":["1","0"]}""")]
    [InlineData("drain a --zap=false", """{"prefix":"drain","host":"a","zap":false}""")]
    [InlineData("drop true --force x", """{"prefix":"drop","what":"true","force":true,"group":"x"}""")]
    [InlineData("drop a --force=true false", """{"prefix":"drop","what":"a","force":true,"group":"false"}""")]
    [InlineData("pair 1 2", """{"prefix":"pair","both":[1,2]}""")]
    [InlineData("greet --people a,b", """{"prefix":"greet","people":["a","b"]}""")]
    [InlineData("dismiss x --yes-i-really-mean-it", """{"prefix":"dismiss","who":"x","yes-i-really-mean-it":"--yes-i-really-mean-it"}""")]
    [InlineData("reach v2:10.0.0.1:3300 [::1]", """{"prefix":"reach","from":"v2:10.0.0.1:3300","to":"[::1]"}""")]
    [InlineData("greet Zoë", """{"prefix":"greet","people":["Zo\u00EB"]}""")]
    public void Arguments_are_bound_to_the_command_map(string words, string map)
    {
        var binding = ArgumentBinder.Bind(Table, words.Split(' '));

        Assert.Equal("", binding.Error);
        Assert.Equal(map, binding.Command!.ToJsonString());
    }

    [Theory]
    [InlineData("fs statsu", "no such command: 'fs statsu'; did you mean 'fs status'?")]
    [InlineData("bogus", "no such command: 'bogus'; 'help' lists all commands")]
    [InlineData("fs", "'fs' is an incomplete command; matching commands: fs dump, fs ls, fs snap add, fs status")]
    [InlineData("fs sn", "'fs sn' is an incomplete command; matching commands: fs snap add")]
    [InlineData("", "no command given; 'help' lists all commands")]
    [InlineData("crash prune", "the argument 'keep' (CephInt) is missing; usage: crash prune <keep:int> [--really]")]
    [InlineData("crash prune x", "'x' is not a whole number (argument 'keep'); usage: crash prune <keep:int> [--really]")]
    [InlineData(
        "crash prune 11", "11 is out of range; the allowed range is 0 to 10 (argument 'keep'); usage: crash prune <keep:int> [--really]")]
    [InlineData("crash prune 1 --realy", "unknown option '--realy'; did you mean --really?; usage: crash prune <keep:int> [--really]")]
    [InlineData("crash prune 1 --keep", "unknown option '--keep'; it needs a value; usage: crash prune <keep:int> [--really]")]
    [InlineData("fs status a b", "'b' is one argument too many; usage: fs status [<fs>]")]
    [InlineData("fs dump x", "'x' is not a whole number (argument 'epoch'); usage: fs dump [<epoch:int>]")]
    [InlineData("weigh 1 hello", "'hello' is one argument too many; usage: weigh <weight:float> [--note <note>]")]
    [InlineData("list --format xml", "'xml' is not one of plain, json (argument 'format'); usage: list [--format {plain|json}]")]
    [InlineData("pair 1", "the argument 'both' (CephInt) is missing; usage: pair <both:int>...")]
    [InlineData("fs status --format", "'--format' needs a value, for instance json")]
    public void Invalid_arguments_are_refused_with_advice(string words, string error)
    {
        var binding = ArgumentBinder.Bind(Table, words.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.False(binding.IsBound);
        Assert.Equal(error, binding.Error);
        Assert.Equal(-Errno.Invalid, binding.Failure.Code);
    }

    [Theory]
    [InlineData("drain a --zap false", "'false' after --zap would go to the argument 'force'; write --zap=true or --zap=false")]
    [InlineData("drain a --force 0", "'0' after --force would go to the argument 'zap'")]
    [InlineData("drain --force False", "'False' after --force would go to the argument 'host'")]
    [InlineData("drop a --force no", "'no' after --force would go to the argument 'group'")]
    [InlineData("down 3 --dead 0", "'0' after --dead would go to the argument 'ids'")]
    [InlineData("crash prune 1 --really false", "'false' is one argument too many; write --really=true or --really=false")]
    [InlineData("drain a --force=", "there is no value after '--force='")]
    [InlineData("fs snap add --snap-name= a b", "there is no value after '--snap-name='")]
    [InlineData("fs snap add --snap-name a / b", "a word would replace the value of --snap-name")]
    public void A_word_never_goes_to_an_argument_for_which_it_may_not_be_meant(string words, string error)
    {
        var binding = ArgumentBinder.Bind(Table, words.Split(' '));

        Assert.False(binding.IsBound);
        Assert.StartsWith(error, binding.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_named_argument_stays_named_in_descriptions_that_the_CLI_of_Pacific_can_read()
    {
        var descriptions = CommandDescriptions.Reply(Table);

        Assert.DoesNotContain("positional", descriptions.OutputText, StringComparison.Ordinal);
        var received = CommandDescriptions.FromJson(JsonElement.Parse(descriptions.Output.Span)).Table;
        Assert.Equal(Table.Find("weigh")!.Signature.Declaration, received.Find("weigh")!.Signature.Declaration);
    }
}
