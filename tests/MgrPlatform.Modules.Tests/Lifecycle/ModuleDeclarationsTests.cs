using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Tests.Services;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class ModuleDeclarationsTests
{
    [Fact]
    public void Read_accepts_the_example_from_the_protocol()
    {
        var declarations = FakeHost.Declare(Json("""
            {
              "commands": [{"cmd": "hello name=person,type=CephString,req=false", "desc": "Say hello", "perm": "r", "poll": false}],
              "options": [{"name": "place", "type": "str", "default": "world", "desc": "Where", "long_desc": "", "min": null, "max": null,
                           "enum_allowed": [], "tags": ["a"], "see_also": [], "runtime": true}],
              "notify_types": ["osd_map"], "can_run": true, "can_run_reason": "", "serve": true, "warnings": ["old"], "later": 1
            }
            """));

        Assert.Equal([new CommandDeclaration("hello name=person,type=CephString,req=false", "Say hello", "r")], declarations.Commands);
        var option = Assert.Single(declarations.Options);
        Assert.Equal(("place", "str", "world", true), (option.Name, option.Type, option.Default!.GetValue<string>(), option.Runtime));
        Assert.Equal(["osd_map"], declarations.NotifyTypes);
        Assert.True(declarations.CanRun);
        Assert.True(declarations.Serves);
        Assert.Equal(["old"], declarations.Warnings);
    }

    [Fact]
    public void Read_accepts_a_module_that_declares_nothing()
    {
        var declarations = FakeHost.Declare(Json("{}"));

        Assert.Empty(declarations.Commands);
        Assert.True(declarations.CanRun);
        Assert.False(declarations.Serves);
    }

    [Theory]
    [InlineData("[]", "the declarations are not a JSON object")]
    [InlineData("""{"commands": {}}""", "'commands' is not a list")]
    [InlineData("""{"commands": [1]}""", "'commands[0]' is not an object")]
    [InlineData("""{"commands": [{"desc": "x"}]}""", "'commands[0].cmd' is missing")]
    [InlineData("""{"commands": [{"cmd": 5}]}""", "'commands[0].cmd' is not a string")]
    [InlineData("""{"commands": [{"cmd": "x", "perm": "read"}]}""", "'commands[0].perm' of 'x' is 'read'; use r, w, rw, rwx or *")]
    [InlineData("""{"commands": [{"cmd": "x", "poll": 1}]}""", "'commands[0].poll' is neither true nor false")]
    [InlineData("""{"commands": [{"cmd": "x", "arg_help": {"a": "text"}}]}""", "'commands[0].arg_help' must map argument names")]
    [InlineData("""{"options": [{"name": "a/b"}]}""", "'options[0].name' is 'a/b'; use letters, digits and underscores")]
    [InlineData("""{"options": [{"name": "a", "default": []}]}""", "'options[0] ('a').default' must be a string, a number")]
    [InlineData(
        """{"options": [{"name": "a", "enum_allowed": [1]}]}""", "'options[0] ('a').enum_allowed' has an entry that is not a string")]
    [InlineData("""{"notify_types": "osd_map"}""", "'notify_types' is not a list")]
    [InlineData("""{"can_run": 3}""", "'can_run' is neither true nor false")]
    public void Read_reports_an_invalid_declaration(string json, string part)
    {
        var error = Assert.Throws<FormatException>(() => FakeHost.Declare(Json(json))).Message;
        Assert.StartsWith(part, error, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_refuses_more_than_2000_commands()
    {
        var json = JsonSerializer.SerializeToElement(new { commands = Enumerable.Range(0, 2001).Select(i => new { cmd = $"c{i}" }) });

        var error = Assert.Throws<FormatException>(() => FakeHost.Declare(json)).Message;
        Assert.Equal("'commands' has 2001 entries; at most 2000 are allowed", error);
    }

    [Fact]
    public void A_harmless_declaration_problem_is_only_a_warning()
    {
        var declarations = FakeHost.Declare(Json("""
            {"notify_types": ["osd_map", "weather"],
             "options": [{"name": "a", "type": "int", "default": "x"}, {"name": "a"}, {"name": "b", "type": "uint", "min": 5, "max": 1},
                         {"name": "c", "type": "count"}]}
            """));

        Assert.Equal(["osd_map"], declarations.NotifyTypes);
        Assert.Equal(["a int", "b uint", "c str"], declarations.Options.Select(option => $"{option.Name} {option.Type}"));
        Assert.Collection(declarations.Warnings,
            warning => Assert.StartsWith("'options[3] ('c').type' is 'count', which is unknown", warning, StringComparison.Ordinal),
            warning => Assert.Equal("the option 'a' is declared twice; the first declaration is used", warning),
            warning => Assert.StartsWith("unknown notify type 'weather'", warning, StringComparison.Ordinal),
            warning => Assert.StartsWith(
                "option 'a' has the default 'x'; expected a whole number", warning, StringComparison.Ordinal),
            warning => Assert.Equal("option 'b' has a min above its max, so no value is allowed", warning));
    }

    [Fact]
    public void Help_for_an_unknown_argument_and_an_invalid_example_are_reported_and_ignored()
    {
        var declarations = FakeHost.Declare(Json("""
            {"commands": [{"cmd": "x name=a,type=CephInt,range=1|5 name=b,type=CephInt,n=N",
                           "arg_help": {"a": {"desc": "First", "example": "6"}, "b": {"example": "1 2"}, "c": {"desc": "Third"}}}]}
            """));

        Assert.Equal([new("a", "First", ""), new ArgumentHelp("b", "", "1 2")], declarations.Commands[0].ArgumentHelp);
        Assert.Collection(declarations.Misspellings,
            message => Assert.StartsWith("the command 'x' has an invalid example for 'a': ", message, StringComparison.Ordinal),
            message => Assert.Equal("the command 'x' describes 'c', but has no such argument", message));
    }

    private static JsonElement Json(string text)
    {
        using var document = JsonDocument.Parse(text);
        return document.RootElement.Clone();
    }
}
