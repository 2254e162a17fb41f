using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using MgrPlatform.Linux;
using Scriban;
using Scriban.Functions;
using Scriban.Runtime;
using Scriban.Syntax;

namespace MgrPlatform.Commands;

/// <summary>Renders JSON with an untrusted Scriban template, which cannot access files or host objects and always terminates.</summary>
public static class ScribanTemplate
{
    private const int MaxTemplateLength = 64 * 1024;
    private const int MaxTextLength = 4 << 20;
    private const int StackBytes = 64 << 20; // Only reserved. Enough for the deepest expression that fits the longest template.

    /// <param name="values">Its members are the variables; as a whole it is <c>data</c>.</param>
    /// <param name="timeout">How much CPU time it may use.</param>
    /// <param name="maxBytes">What it may allocate, garbage included.</param>
    /// <exception cref="CommandException">It does not work; the message has line and column.</exception>
    public static Task<string> RenderAsync(string template, JsonElement values, TimeSpan timeout, long maxBytes) =>
        OnLargeStackAsync(() => Render(template, values, timeout, maxBytes), timeout);

    /// <summary>Parses a template without running it.</summary>
    /// <exception cref="CommandException">Its syntax is wrong; the message has line and column.</exception>
    public static Task CheckAsync(string template) => OnLargeStackAsync(() => Parse(template), Timeout.InfiniteTimeSpan);

    private static Task<T> OnLargeStackAsync<T>(Func<T> work, TimeSpan timeout)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Run, StackBytes) { IsBackground = true }.Start();
        return done.Task;

        void Run()
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception error)
            {
                var reason = error is ScriptAbortException ? $"it takes more than {timeout.TotalSeconds} s" : error.Message.Split('\n')[0];
                done.SetException(new CommandException(Errno.Invalid, $"template error: {reason}"));
            }
        }
    }

    private static Template Parse(string text)
    {
        var template = text.Length <= MaxTemplateLength
            ? Template.Parse(text, "line")
            : throw new FormatException($"it is longer than {MaxTemplateLength} characters");
        return template.HasErrors ? throw new FormatException(template.Messages[0].ToString()) : template;
    }

    // Scriban finds these only by reflection, so NativeAOT would remove them without a warning. published.sh checks the list.
    [DynamicDependency(nameof(StringFunctions.Slice), typeof(StringFunctions))]
    [DynamicDependency(nameof(StringFunctions.IndexOf), typeof(StringFunctions))]
    [DynamicDependency(nameof(ObjectFunctions.HasKey), typeof(ObjectFunctions))]
    [DynamicDependency(nameof(ObjectFunctions.HasValue), typeof(ObjectFunctions))]
    [DynamicDependency(nameof(DateTimeFunctions.Parse), typeof(DateTimeFunctions))]
    [DynamicDependency(nameof(TimeSpanFunctions.Zero), typeof(TimeSpanFunctions))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(DateTime))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(TimeSpan))]
    private static string Render(string text, JsonElement values, TimeSpan timeout, long maxBytes)
    {
        var template = Parse(text);
        var data = Value(values);
        var context = new BoundedContext(maxBytes)
        {
            LoopLimit = 1_000_000, // Scriban's own 1000 is fewer than a cluster has OSDs.
            LimitToString = MaxTextLength,
            OutputLimit = MaxTextLength,
            OnStringLimit = ScriptLimitBehavior.Throw,
            OnOutputLimit = ScriptLimitBehavior.Throw,
            ObjectRecursionLimit = 64,
            RegexTimeOut = timeout,
        };
        ((ScriptObject)context.BuiltinObject["object"]!).Remove("eval"); // They would get round the limit of length.
        ((ScriptObject)context.BuiltinObject["object"]!).Remove("eval_template");
        context.PushGlobal(new ScriptObject { ["data"] = data });
        context.PushGlobal(data as ScriptObject ?? []);
        context.PushGlobal(new ScriptObject());
        using var limit = new ThreadCpuLimit(timeout);
        context.CancellationToken = limit.Token;
        return template.Render(context);
    }

    private static object? Value(JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Object)
        {
            ScriptObject members = [];
            foreach (var member in json.EnumerateObject())
            {
                members[member.Name] = Value(member.Value);
            }

            return members;
        }

        return json.ValueKind switch
        {
            JsonValueKind.Array => new ScriptArray(json.EnumerateArray().Select(Value)),
            JsonValueKind.String => json.GetString(),
            JsonValueKind.Number when json.TryGetInt64(out var whole) => whole,
            JsonValueKind.Number when json.TryGetUInt64(out var large) => (decimal)large,
            JsonValueKind.Number => json.GetDouble(),
            JsonValueKind.True or JsonValueKind.False => json.GetBoolean(),
            _ => null,
        };
    }

    private sealed class BoundedContext(long maxBytes) : TemplateContext
    {
        private readonly long _before = GC.GetAllocatedBytesForCurrentThread();

        public override object? Evaluate(ScriptNode? scriptNode, bool aliasReturnedFunction)
        {
            Check();
            return base.Evaluate(scriptNode, aliasReturnedFunction);
        }

        private void Check()
        {
            if (GC.GetAllocatedBytesForCurrentThread() - _before > maxBytes)
            {
                throw new InvalidOperationException($"it takes more than {maxBytes >> 20} MiB");
            }
        }
    }
}
