using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>A plugin, and the verdict that it must get. In its files, NAME stands for the module's name.</summary>
/// <param name="Message">What the tools must print about it.</param>
internal sealed record LoadCase(string Name, LoadCase.Outcome Verdict, string Message = "")
{
    private const string Python = """
        from mgr_module import MgrModule, Option
        class Module(MgrModule):
            COMMANDS = [{"cmd": "NAME ping", "perm": "r", "desc": "Reply"}]
            def handle_command(self, inbuf, command):
                return 0, "pong", ""

        """;

    private const string JavaScript = """
        import { defineModule } from 'mgrp';
        export default defineModule({ commands: { 'NAME ping': { perm: 'r', handler: () => 'pong' } } });
        """;

    private const string Notify = "def notify(self, kind, key): pass";
    private const string Bare = "from mgr_module import CLIReadCommand\n@CLIReadCommand\ndef lost(self): pass";
    private const string Unable = "can_run = staticmethod(lambda: (False, 'no tape robot'))";
    private const string BadDefault = "MODULE_OPTIONS = [Option('size', type='int', default='abc')]";
    private const string NeedsOptions = """
        MODULE_OPTIONS = [Option("place"), {"name": "word", "secret": True}]
        def __init__(self, *args, **kwargs):
            super().__init__(*args, **kwargs)
            assert (self.get_module_option("place"), self.get_module_option("word")) == ("a=b", "sesame")
        """;

    public enum Outcome
    {
        Runs,
        HasErrors,
        CannotRunHere,
        DoesNotLoad,
    }

    public static LoadCase[] All { get; } =
    [
        new("plain", Outcome.Runs),
        new("download", Outcome.Runs) { Folder = "download-main", Members = NeedsOptions, Options = ["place=a=b", "word=sesame"] },
        new("renamed", Outcome.Runs) { Folder = "other", Fields = """, "sandbox": {}""" },
        new("legacy", Outcome.Runs, "NOTIFY_TYPES") { Fields = null, Members = Notify },
        new("tolerated", Outcome.Runs, "the default 'abc'") { Fields = null, Members = BadDefault },
        new("advised", Outcome.Runs, "NOTIFY_TYPES") { Members = Notify },
        new("foreign", Outcome.Runs, "'garden water'") { Fields = """, "capabilities": {"commands": ["garden water"]}""" },
        new("script", Outcome.Runs) { Script = JavaScript },
        new("conflict", Outcome.HasErrors, "'module ls' is already provided") { Members = "COMMANDS += [{'cmd': 'module ls'}]" },
        new("signature", Outcome.HasErrors, "CephFoo") { Members = "COMMANDS += [{'cmd': 'odd name=x,type=CephFoo'}]" },
        new("contradiction", Outcome.HasErrors, "the default 'abc'") { Members = BadDefault },
        new("misspelled", Outcome.HasErrors, "did you mean 'secret'") { Members = "MODULE_OPTIONS = [{'name': 'a', 'secrets': True}]" },
        new("document", Outcome.HasErrors, "unknown document 'osdmap'") { Fields = """, "capabilities": {"documents": ["osdmap"]}""" },
        new("bare", Outcome.HasErrors, "lost is not a command") { Members = Bare },
        new("unable", Outcome.CannotRunHere, "no tape robot") { Members = Unable },
        new("forced", Outcome.CannotRunHere, "no tape robot") { Fields = null, Members = Unable },
        new("syntax", Outcome.DoesNotLoad, "SyntaxError") { Members = "def broken(:" },
        new("library", Outcome.DoesNotLoad, "no_such_library") { Members = "import no_such_library" },
        new("thrown", Outcome.DoesNotLoad, "out of tape") { Script = "throw new Error('out of tape');" },
        new("field", Outcome.DoesNotLoad, "colour: unknown field") { Folder = "field-main", Fields = """, "colour": 1""" },
        new("json", Outcome.DoesNotLoad, "plugin.json") { Fields = ", [" },
        new("nameless", Outcome.DoesNotLoad, "not a valid module name") { Folder = "nameless-main", Fields = null },
    ];

    public string[] Options { get; private init; } = [];

    private string Folder { get; init; } = Name;

    /// <summary>The end of the manifest; null for a ceph-mgr module.</summary>
    private string? Fields { get; init; } = "";

    /// <summary>The end of the Python class.</summary>
    private string Members { get; init; } = "";

    /// <summary>JavaScript to use instead of Python.</summary>
    private string? Script { get; init; }

    /// <returns>The plugin's directory.</returns>
    public string Write(string parent)
    {
        var folder = Directory.CreateDirectory(Path.Combine(parent, Folder)).FullName;
        var (file, language) = Script is null ? ("module.py", "python") : ("index.mjs", "javascript");
        var code = Script ?? $"{Python}    {Members.ReplaceLineEndings("\n    ")}\n";
        File.WriteAllText(Path.Combine(folder, file), code.Replace("NAME", Name, StringComparison.Ordinal));
        if (Fields is not null)
        {
            var manifest = $$"""{"name": "{{Name}}", "version": "1.0.0", "language": "{{language}}"{{Fields}} }""";
            File.WriteAllText(Path.Combine(folder, "plugin.json"), manifest);
        }

        return folder;
    }
}
