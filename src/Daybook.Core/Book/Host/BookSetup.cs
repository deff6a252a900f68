using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using Daybook.Core.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook;

/// <summary>What the other packages of Daybook configure on a <see cref="DaybookBuilder"/>, and applications do not.</summary>
internal sealed class BookSetup(DaybookBuilder builder)
{
    /// <summary>The options so far.</summary>
    public DaybookOptions Options => builder.Options;

    /// <summary>Whether a store was chosen for the read models.</summary>
    public bool HasProjectionSink => builder.HasProjectionSink;

    /// <summary>Puts tiers under the ledgers; null for none.</summary>
    public TierFactory? Tiers => builder.Tiers;

    /// <summary>Describes what the application has registered. Nothing can be registered afterwards.</summary>
    /// <exception cref="DaybookException">An option or registration is wrong; the message names it.</exception>
    public BookCatalog BuildCatalog() => BookCatalog.Of(builder.BuildModel());

    /// <summary>Registers a handler that was written for another library.</summary>
    /// <param name="constructor">Its parameters are those of a handler, without the command.</param>
    /// <param name="command">The type of the commands.</param>
    /// <param name="call">Given the command and the constructor's arguments, builds the call that returns the decision.</param>
    [RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
    public void AddHandler(ConstructorInfo constructor, Type command, Func<Expression, IEnumerable<Expression>, Expression> call) =>
        builder.Register(model => model.AddHandler(new HandlerCode(constructor, command, constructor.GetParameters(), call)));

    public void UseTiers(TierFactory tiers) => builder.Tiers = tiers;

    /// <summary>Has the warm-up of a host use the same kind of store as the book, instead of memory.</summary>
    /// <param name="useFolder">Configures another book to keep its data in the given folder.</param>
    public void UseWarmUpStore(Action<DaybookBuilder, string> useFolder) => builder.KeepRehearsal = useFolder;

    /// <summary>Adds services to the container of the host that the book is added to.</summary>
    /// <param name="add">Gets the services and the key of the book, if it has one.</param>
    public void AddServices(Action<IServiceCollection, string?> add) => builder.AddToHost += add;
}
