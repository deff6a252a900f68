using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Lets a book forget data subjects, and learn of those that other processes have forgotten.</summary>
internal sealed class PersonalDataHosting : BookFeature
{
    public override IModelFeature NewModelPart() => new PersonalDataFeature();

    public override void Attach(Book book, FeatureParts parts)
    {
        var engine = book.Engine;
        parts.Services.Add<IPersonalData>(new BookPersonalData(book.Checked, book.Client.Streams, book, engine.Router));
        ForgottenSubjects.Start(parts.Jobs, book.Checked, engine.Router);
    }
}
