using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>Adds the diagnosis of a denied operation to a sandboxed module's errors, and keeps its pickles from other modules.</summary>
internal static class ConfinedReplies
{
    private const string Pickle = "pickle";

    /// <summary>Checks the response to a request that was sent to a confined runner.</summary>
    public static RunnerCall Check(RunnerCall call, string method, Confinement confinement) =>
        call with { Reply = CheckAsync(call.Reply, method, confinement) };

    /// <summary>Unpickling runs code, so a pickle would let a sandboxed module run code in the module that receives it.</summary>
    /// <param name="plain">The member that has the same data as JSON, if JSON can express it.</param>
    public static JsonElement WithoutPickle(JsonElement message, string plain, string what)
    {
        if (message.ValueKind != JsonValueKind.Object || !message.TryGetProperty(Pickle, out _))
        {
            return message;
        }

        return message.TryGetProperty(plain, out _)
            ? With(message, Pickle, null)
            : throw new ModuleCallException(
                -Errno.AccessDenied, $"a sandboxed module cannot pass Python objects to another module; use {what} that JSON can express");
    }

    /// <summary>A copy of an object with one member replaced, or removed if <paramref name="writeValue"/> is null.</summary>
    public static JsonElement With(JsonElement message, string name, Action<Utf8JsonWriter>? writeValue)
    {
        var json = JsonBytes.Write(writer =>
        {
            writer.WriteStartObject();
            foreach (var member in message.EnumerateObject().Where(member => !member.NameEquals(name)))
            {
                LongText.Copy(writer, member.Name, member.Value);
            }

            if (writeValue is not null)
            {
                writer.WritePropertyName(name);
                writeValue(writer);
            }

            writer.WriteEndObject();
        });
        return JsonElement.Parse(json.Span);
    }

    private static async Task<JsonElement> CheckAsync(Task<JsonElement> pending, string method, Confinement confinement)
    {
        JsonElement reply;
        try
        {
            reply = await pending;
        }
        catch (ModuleCallException error)
        {
            if (confinement.Diagnose($"{error.Traceback}\n{error.Message}") is not { } advice)
            {
                throw;
            }

            var traceback = error.Traceback is null ? null : $"{error.Traceback.TrimEnd()}\n{advice}";
            throw RpcErrors.Mark(
                new ModuleCallException(error.Errno, $"{error.Message}; {advice}", traceback) { File = error.File, Line = error.Line },
                RpcErrors.IsDeliberate(error));
        }

        if (method == "remote")
        {
            return WithoutPickle(reply, "value", "a result");
        }

        if (CallParameters.TextOrNull(reply, "stderr") is { Length: > 0 } status && CallParameters.Number(reply, "retval") != 0
            && confinement.Diagnose(status) is { } diagnosis)
        {
            return With(reply, "stderr", writer => writer.WriteStringValue($"{status.TrimEnd()}\n{diagnosis}"));
        }

        return reply;
    }
}
