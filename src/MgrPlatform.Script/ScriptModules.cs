using System.Collections.Concurrent;
using System.Text.Json;
using Acornima;
using Acornima.Ast;
using Jint;
using Jint.Native;
using Jint.Native.Json;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Interop;
using Jint.Runtime.Modules;
using MgrPlatform.Script.Bindings;
using Module = Jint.Runtime.Modules.Module;

namespace MgrPlatform.Script;

/// <summary>Loads CommonJS and ES modules into one engine.</summary>
internal sealed class ScriptModules(ScriptRun run) : IModuleLoader
{
    private const string Handover = "mgrp.commonjs";

    // Node's API and the SDK are parsed once for all engines of a process.
    private static readonly ConcurrentDictionary<string, Prepared<Acornima.Ast.Script>> Parsed = new();
    private static readonly ScriptPreparationOptions Interpreted =
        new() { ParsingOptions = new ScriptParsingOptions { CompileRegex = false } };

    private readonly Dictionary<string, JsObject> _required = [];
    private readonly Dictionary<string, (Module Module, string[] StaticImports)> _esModules = [];
    private readonly HashSet<string> _dynamicImports = [];

    private Engine Engine => run.Engine;

    /// <param name="file">As <see cref="ModuleResolver"/> has found it.</param>
    public JsValue Require(string file)
    {
        if (!_required.TryGetValue(file, out var module))
        {
            _required[file] = module = new JsObject(Engine);
            try
            {
                Execute(file, module);
            }
            catch (JavaScriptException)
            {
                _required.Remove(file);
                throw;
            }
        }

        return module.Get("exports");
    }

    /// <summary>
    /// Returns the engine's own promises for the ES modules that <c>import()</c> has run since the last call. If such a module throws,
    /// Jint passes the error on to <c>import()</c>, but also reports its own promise as an unhandled rejection.
    /// The engine must have no pending tasks.
    /// </summary>
    public JsValue[] TakeEvaluations()
    {
        if (_dynamicImports.Count == 0)
        {
            return [];
        }

        string[] files = [.. _dynamicImports.Where(_esModules.ContainsKey)];
        _dynamicImports.Clear();
        return [.. files.Select(file => FindEvaluation(_esModules[file].Module)).OfType<JsValue>()];
    }

    public ResolvedSpecifier Resolve(string? referencingModuleLocation, ModuleRequest moduleRequest)
    {
        var from = referencingModuleLocation ?? "/.";
        var file = Find(moduleRequest.Specifier, from, "import");
        if (!(_esModules.TryGetValue(from, out var importer) && importer.StaticImports.Contains(moduleRequest.Specifier)))
        {
            _dynamicImports.Add(file);
        }

        return new ResolvedSpecifier(moduleRequest, file, null, SpecifierType.Bare);
    }

    public Module LoadModule(Engine engine, ResolvedSpecifier resolved)
    {
        var file = resolved.Key;
        if (ModuleResolver.IsEsModule(file))
        {
            var prepared = Parse(file, text => Engine.PrepareModule(WithoutTypes(text, file), file));
            var module = ModuleFactory.BuildSourceTextModule(engine, prepared);
            _esModules[file] = (module, [.. prepared.Program!.Body.Select(FindImported).OfType<string>()]);
            return module;
        }

        // Run the CommonJS module now, because its export names are known only afterwards.
        var names = Require(file) is ObjectInstance exports ? exports.GetOwnPropertyKeys(Types.String) : [];
        engine.Global.FastSetProperty(
            Handover, new(new ClrFunction(engine, "require", (_, args) => Require(args[0].AsString())), true, false, true));
        var named = names.Select(static name => name.AsString()).Except(["default", "arguments", "caller"])
            .Select(static (name, i) => $"const _{i} = all[{Quote(name)}]; export {{ _{i} as {Quote(name)} }};");
        return ModuleFactory.BuildSourceTextModule(
            engine, resolved, $"const all = globalThis['{Handover}']({Quote(file)}); export default all; {string.Concat(named)}");
    }

    private static string? FindImported(Statement statement) => statement switch
    {
        ImportDeclaration import => import.Source.Value,
        ExportAllDeclaration export => export.Source.Value,
        ExportNamedDeclaration export => export.Source?.Value,
        _ => null,
    };

    private static JsValue? FindEvaluation(Module module)
    {
        try
        {
            return module.Evaluate(); // It has already run, so this only returns the promise of that run.
        }
        catch (InvalidOperationException)
        {
            return null; // It could not be linked, so it has not run.
        }
    }

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private static string Read(string file)
    {
        using var reader = new StreamReader(file.StartsWith('/')
            ? File.OpenRead(file)
            : typeof(ScriptModules).Assembly.GetManifestResourceStream(file[ModuleResolver.BuiltIn.Length..])!);
        return reader.ReadToEnd() is var text && text is ['#', '!', ..] ? "//" + text : text;
    }

    private string WithoutTypes(string text, string file) => ModuleResolver.IsTypeScript(file)
        ? Require(InSdk("lib/typescript.js")).Get("compile").Call(text, file).AsString()
        : text;

    private string InSdk(string path) => Path.Combine(run.Options.Sdk, path);

    private void Execute(string file, JsObject module)
    {
        var exports = file == ModuleResolver.BuiltIn + "native" ? NativeModule.Create(run)
            : Path.GetExtension(file) == ".json" ? new JsonParser(Engine).Parse(Read(file))
            : null;
        module.Set("exports", exports ?? new JsObject(Engine));
        if (exports is not null)
        {
            return;
        }

        var isOurs = !file.StartsWith('/') || file.StartsWith(InSdk("lib/"), StringComparison.Ordinal)
            || file == InSdk("vendor/babel-parser.js");
        var code = isOurs ? Parsed.GetOrAdd(file, Wrap)
            : ModuleResolver.IsEsModule(file) ? throw run.Error($"{file} is an ES module: import it", "code", "ERR_REQUIRE_ESM")
            : Wrap(file);
        var require = new ClrFunction(Engine, "require", (_, args) => Require(Find(args.At(0).ToString(), file, "require")));
        Engine.Evaluate(code).Call(module.Get("exports"), [module.Get("exports"), require, module, file, Path.GetDirectoryName(file)]);
    }

    private Prepared<Acornima.Ast.Script> Wrap(string file) => Parse(
        file,
        text => Engine.PrepareScript(
            $"(function (exports, require, module, __filename, __dirname) {{{text}\n}})", file, false, Interpreted));

    private T Parse<T>(string file, Func<string, T> prepare)
    {
        var text = Read(file);
        try
        {
            return prepare(text);
        }
        catch (ScriptPreparationException error) when (error.InnerException is ParseErrorException wrong)
        {
            // Use Node's format for the error, because the SDK parses the location from it.
            var line = text.Split('\n').ElementAtOrDefault(wrong.LineNumber - 1);
            var stack = $"{file}:{wrong.LineNumber}\n{line}\n{new string(' ', wrong.Column)}^\n\nSyntaxError: {wrong.Description}";
            throw run.Error(wrong.Description, "stack", stack, isSyntax: true);
        }
    }

    private string Find(string name, string from, string condition)
    {
        var file = ModuleResolver.Find(name, from, condition, run.Options.Sdk);
        var needsNode = ModuleResolver.NeedsNode(file is ['/', ..] ? file : name);
        return file is not null && !needsNode ? file : throw run.Error(
            $"{(needsNode ? "This module runs on Jint; only Node.js has the" : "Cannot find")} module '{name}' imported from {from}"
                + (needsNode ? run.Options.Environment.GetValueOrDefault(ScriptOptions.ReasonVariable) : null),
            "code",
            "MODULE_NOT_FOUND");
    }
}
